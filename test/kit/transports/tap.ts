/** Transports whose frames a test watches, changes, holds back or drops. */
import type { Connection, ConnectionListener, Transport } from "session-mesh";

/** Gets a frame, and calls `pass` with what shall go on in its place, if anything. */
type Tap = (frame: Uint8Array, pass: (frame: Uint8Array) => void, remote: string) => unknown;

const UNCHANGED: Tap = (frame, pass) => pass(frame);

/** Leads the frames that `inner` receives through `heard`, and those that it sends through `said`. */
export function tapped(inner: Transport, heard: Tap, said = UNCHANGED): Transport {
  const tap = (open: (connection: Connection) => ConnectionListener, connection: Connection) => {
    const { remote } = connection;
    const listener = open({
      remote,
      get bufferedBytes() {
        return connection.bufferedBytes;
      },
      send: (frame) => void said(frame, (each) => connection.send(each), remote),
      trust: () => connection.trust(),
      close: (reason) => connection.close(reason),
    });
    return {
      received: (frame) => void heard(frame, (each) => listener.received(each), remote),
      closed: (closing) => listener.closed(closing),
    } satisfies ConnectionListener;
  };
  return {
    isLoopback: inner.isLoopback,
    listen: (accepted) => inner.listen((connection) => tap(accepted, connection)),
    dial: (address, dial) =>
      inner.dial(address, {
        opened: (connection) => tap((each) => dial.opened(each), connection),
        failed: (...why) => dial.failed(...why),
      }),
    close: () => inner.close(),
  };
}
