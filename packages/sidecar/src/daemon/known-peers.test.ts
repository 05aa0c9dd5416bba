import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { tempFolder } from "../../../../test/kit/cleanup.js";
import { KnownPeers } from "./known-peers.js";

const [A, B] = ["ws://10.0.0.5:7946", "ws://10.0.0.6:7946"];
const HOUR = 3_600_000;
const START = Date.UTC(2030, 0);

const newFile = (): string => join(tempFolder(), "peers.json");

const open = (file: string): KnownPeers => new KnownPeers(file, (line) => expect.fail(line));

test("a peer is dropped after a week with others, but not after a month in which all were down", async () => {
  const file = newFile();
  await open(file).saw([A, B], START);
  const peers = open(file);
  const backAt = START + 720 * HOUR;
  for (let hours = 0; hours <= 160; hours += 2) await peers.saw([A], backAt + hours * HOUR);
  expect(open(file).addresses).toEqual([A, B]);
  for (let hours = 162; hours <= 170; hours += 2) await peers.saw([A], backAt + hours * HOUR);
  expect(open(file).addresses).toEqual([A]);
});

describe("the address at which b was known", () => {
  const NEW = "ws://10.0.0.7:7946";
  const at = (node: string, address: string, isLinked = true) =>
    ({ node, address, isLinked, isSelf: false, state: "running" }) as const;
  const [moved, away] = [at("b", NEW), at("c", B, false)];

  test.each([
    ["is vacated once b is connected at another", [moved], [moved], [B]],
    ["is vacated before the list knows of the move", [moved], [at("b", B)], [B]],
    ["is vacated if only a retired machine has it", [moved], [{ ...away, state: "retired" }], [B]],
    ["is vacated once a peer's list has b at another", [at("b", NEW, false)], [moved], [B]],
    ["stays while b has not connected elsewhere", [at("b", NEW, false)], [at("b", B)], []],
    ["stays if b is connected there, whatever the list says", [at("b", B)], [moved], []],
    ["stays if another node is connected there", [moved, at("c", B)], [moved], []],
    ["stays if a member that is away has it", [moved, away], [moved], []],
    ["stays if a listed machine that is away has it", [moved], [away, at("b", B)], []],
  ] as const)("%s", async (_name, members, listed, expected) => {
    const peers = open(newFile());
    await peers.saw([A, B], START);
    expect(peers.vacated([at("b", B)], [])).toEqual([]);
    expect(peers.vacated(members, listed)).toEqual(expected);
  });
});

test("a damaged file is reported and replaced", async () => {
  const file = newFile();
  writeFileSync(file, '{ "no address": 1 }');
  const lines: string[] = [];
  await new KnownPeers(file, (line) => lines.push(line)).saw([A], START);
  expect(lines).toEqual([expect.stringContaining("SM_PEERS_FILE")]);
  expect(open(file).addresses).toEqual([A]);
});
