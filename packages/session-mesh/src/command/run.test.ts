import { expect, test, vi } from "vitest";
import { runCommand } from "./run.js";

test.each(["deploy a.war", "deploy --help", "help deploy", "tomcat"])(
  "without the sidecar, `%s` names the package to install",
  async (line) => {
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    expect(await runCommand(line.split(" "))).toBe(78);
    expect(write).toHaveBeenCalledWith(expect.stringContaining("SM_CLI_NEEDS_SIDECAR"));
  },
);
