import adapter from "@sveltejs/adapter-node";
import { sveltekit } from "@sveltejs/kit/vite";
import { defineConfig } from "vite";

export default defineConfig({
  plugins: [
    sveltekit({
      compilerOptions: {
        runes: ({ filename }) => (/[/\\]node_modules[/\\]/.test(filename) ? undefined : true),
      },
      adapter: adapter(),
    }),
  ],
});
