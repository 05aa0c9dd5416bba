/** What the tests of "log out everywhere" share. */
import type { Mesh } from "session-mesh";
import type { TestNodeOptions } from "session-mesh/testing";
import { stored } from "../../../kit/index.js";

/** Nodes that know where a session names its user, and wait for all peers. */
export const WITH_USERS: TestNodeOptions = { userAttribute: "user.id", acks: "all" };

/** A node that was not told about users, as before the option was set. */
export const UNAWARE = { userAttribute: undefined } as unknown as TestNodeOptions;

/** A session of a user who logs in now. */
export const login = (mesh: Mesh, id: unknown): Promise<string> => stored(mesh, { user: { id } });
