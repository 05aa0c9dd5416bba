/** Runs before the tests and the demos, which stop servers with signals that Windows lacks. */
if (process.platform === "win32") {
  process.stderr.write(
    "The tests and the demos need signals that Windows lacks. Run them in WSL: " +
      "https://learn.microsoft.com/windows/wsl/install\n",
  );
  process.exitCode = 1;
}
