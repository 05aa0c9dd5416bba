import { index, route, type RouteConfig } from "@react-router/dev/routes";

export default [
  index("routes/home.tsx"),
  route("about", "routes/about.tsx"),
  route("logout", "routes/logout.ts"),
  route("readyz", "routes/readyz.ts"),
] satisfies RouteConfig;
