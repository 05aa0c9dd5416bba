#!/usr/bin/env node
/** The binary `session-mesh`. An old Node cannot parse the rest, so that is loaded after a check. */
import { refusesNodeForSidecar } from "session-mesh/node-version";

if (!refusesNodeForSidecar()) void import("./cli.js");
