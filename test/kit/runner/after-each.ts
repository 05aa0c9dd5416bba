/** As a set-up file, this runs anew for each test file, also where files share their modules. */
import { afterEach, vi } from "vitest";
import { closeAll } from "../cleanup.js";

afterEach(closeAll);

// Hooks run in reverse order, so things are closed without the test's spies and stubs.
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs().unstubAllGlobals());
