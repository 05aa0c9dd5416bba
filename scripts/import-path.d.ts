export function importPath(file: string, target: string): string;
