import { index, route, type RouteConfig } from "@react-router/dev/routes";

export default [
  index("routes/home.tsx"),
  route("about", "routes/about.tsx"),
  route("readyz", "routes/readyz.ts"),
] satisfies RouteConfig;
