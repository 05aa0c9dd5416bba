import { defineEnvVars } from "@sveltejs/kit/env";

// This schema accepts a missing value, so that a build needs no secret.
export const variables = defineEnvVars({ SESSION_SECRET: { schema: (value) => value } });
