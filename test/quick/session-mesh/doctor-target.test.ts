/** The encodings in which people save an app's options for `doctor --config`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findDoctorTarget } from "../../../packages/session-mesh/src/command/doctor-target.js";
import { tempFolder } from "../../kit/index.js";

test.each(["utf8", "utf16le"] as const)(
  "doctor reads options in %s with a byte order mark",
  async (encoding) => {
    const file = join(tempFolder(), "mesh.json");
    writeFileSync(file, '\uFEFF{ "cluster": "café" }\r\n', encoding);
    expect(await findDoctorTarget(file)()).toEqual({ options: { cluster: "café" } });
  },
);
