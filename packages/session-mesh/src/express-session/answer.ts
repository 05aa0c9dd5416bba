/** Every method of the store answers by callback or by promise. */

/** Called when done: with an error, or with null and the result. */
export type StoreCallback<T> = (error: unknown, result?: T) => void;

/**
 * Runs `work` and answers by callback, synchronously if possible, or else by promise. An ignored
 * promise never ends the process. koa-session passes a number in place of the callback.
 */
export function answer<T>(
  work: () => T | Promise<T>,
  last: StoreCallback<T> | number | undefined,
): Promise<T> | undefined {
  const callback = typeof last === "function" ? last : undefined;
  let result: T | Promise<T>;
  try {
    result = work();
  } catch (error) {
    result = Promise.reject(error);
    if (callback !== undefined) {
      result.catch(() => {});
      callback(error);
      return undefined;
    }
  }
  if (callback === undefined) {
    const promise = Promise.resolve(result);
    promise.catch(() => {});
    return promise;
  }
  if (!(result instanceof Promise)) succeed(callback, result);
  else {
    result.then(
      (value) => process.nextTick(() => succeed(callback, value)),
      (error: unknown) => process.nextTick(callback, error),
    );
  }
  return undefined;
}

/** Without a result the callback gets no argument at all, as from express-session's own stores. */
function succeed<T>(callback: StoreCallback<T>, result: T): void {
  if (result === undefined) (callback as () => void)();
  else callback(null, result);
}
