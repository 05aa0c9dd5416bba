/** Makes Tomcat's reports safe to print. */

/** Tomcat's user can report anything. */
export const plain = (text: string): string => text.replace(/\p{Cc}/gu, " ");
