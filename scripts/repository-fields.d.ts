export function repositoryFields(origin?: string): {
  repository?: { type: string; url: string };
  homepage?: string;
};
