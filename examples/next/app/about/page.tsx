import Link from "next/link";

export default function About() {
  return (
    <p>
      This page is rendered by the build, which starts no node. Prefetching{" "}
      <Link href="/" prefetch>
        the home page
      </Link>{" "}
      counts no view.
    </p>
  );
}
