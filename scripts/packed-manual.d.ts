export function spellOutDeadLinks(folder: string): void;
