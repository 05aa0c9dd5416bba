export default function About() {
  return <p>This page is rendered by the build, which starts no node.</p>;
}
