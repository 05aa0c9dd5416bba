/** Half a millisecond of round trip between machines, without root and without `tc netem`. */
import { Child } from "./children.js";
import { Lines, type Request } from "./lines.js";

const ROUND_TRIP_MS = 0.5;
const TOLERANCE_MS = 0.05;
const CALIBRATIONS_MAX = 10;
const PING: Request = { text: "PING\r\n", reply: /^\+PONG\r\n$/ };

/** The relays that stand for the network. Closing them leaves loopback. */
export class Network {
  readonly #relays: Child[] = [];
  /** Until `calibrate`, the relays add only their own time. */
  #holdMs = 0;

  /** A port that leads to `port` over the network. */
  async to(port: number): Promise<number> {
    const relay = new Child("relay-process", [String(port)]);
    this.#relays.push(relay);
    const own = await relay.said<number>();
    await relay.ask(this.#holdMs);
    return own;
  }

  /** A relay takes time itself. Makes up for that with a Redis server, and returns the round trip. */
  async calibrate(redisPort: number): Promise<number> {
    const near = await Lines.open(redisPort, 1);
    const far = await Lines.open(await this.to(redisPort), 1);
    const addedMs = async (): Promise<number> =>
      (await far.latencyMs(() => PING, 300)) - (await near.latencyMs(() => PING, 100));
    let roundTripMs = await addedMs();
    for (let round = 0; round < CALIBRATIONS_MAX; round++) {
      if (Math.abs(roundTripMs - ROUND_TRIP_MS) <= TOLERANCE_MS) break;
      this.#holdMs = Math.max(0, this.#holdMs - (roundTripMs - ROUND_TRIP_MS) / 2);
      for (const relay of this.#relays) await relay.ask(this.#holdMs);
      roundTripMs = await addedMs();
    }
    for (const lines of [near, far]) lines.close();
    return roundTripMs;
  }

  async close(): Promise<void> {
    await Promise.all(this.#relays.splice(0).map((relay) => relay.stop()));
  }
}
