/** `next build` calls the app's pages and GET handlers, to find out which of them are static. */

/**
 * Next stops prerendering a handler that reads its request's headers: the getter throws, and the route
 * becomes dynamic. Call this before anything starts a node.
 */
export function leavePrerender(request: unknown): void {
  Reflect.get(Object(request), "headers");
}
