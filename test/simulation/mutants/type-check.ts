/** Type-checks mutants. One that does not compile could never be committed. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A copy of the core's sources, for the compiler to look at. */
export class TypeCheck implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "session-mesh-types-"));
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
    const core = join(root, "packages/core");
    cpSync(join(core, "src"), join(this.#folder, "packages/core/src"), { recursive: true });
    cpSync(join(core, "package.json"), join(this.#folder, "package.json"));
    symlinkSync(join(core, "node_modules"), join(this.#folder, "node_modules"));
    const config = {
      extends: join(root, "tsconfig.base.json"),
      compilerOptions: { noEmit: true, composite: false, declarationMap: false },
      include: ["packages/core/src"],
      exclude: ["**/*.test.ts", "**/*.suite.ts", "**/*.bench.ts"],
    };
    writeFileSync(join(this.#folder, "tsconfig.json"), JSON.stringify(config));
    if (!this.#compiles()) throw new Error("the core does not compile as it is");
  }

  /** Whether `text` may stand in `file` in place of `source`. */
  accepts(file: string, { source, text }: { source: string; text: string }): boolean {
    const copy = join(this.#folder, file);
    writeFileSync(copy, text);
    const isAccepted = this.#compiles();
    writeFileSync(copy, source);
    return isAccepted;
  }

  #compiles(): boolean {
    const tsc = join(this.#root, "node_modules/typescript/bin/tsc");
    return spawnSync(process.execPath, [tsc, "-p", this.#folder]).status === 0;
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
