<script lang="ts">
  import type { PageProps } from "./$types";

  const { data }: PageProps = $props();
</script>

<form method="POST">
  <p>Hello, {data.user ?? "stranger"}: {data.views} views</p>
  <input name="user" aria-label="Name" />
  <button>Log in</button>
</form>
