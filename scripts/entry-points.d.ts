export const ENTRY_POINTS: Readonly<Record<string, string>>;

export interface Manifests {
  readonly published: object;
  readonly workspace: object;
}

export function withEntryPoints(manifests: Manifests): Manifests;
