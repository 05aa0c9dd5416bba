/** As a set-up file, this runs anew for each test file, also where files share their modules. */
import { afterEach } from "vitest";
import { closeAll } from "../cleanup.js";

afterEach(closeAll);
