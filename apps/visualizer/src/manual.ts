/** Whether this build is a part of the manual's site, which has no cluster behind it. */
export const IS_IN_MANUAL: boolean = import.meta.env.MODE === "manual";

/** The guide to preparing a Tomcat application. Outside the site, vite.config.ts ships a copy. */
export const TOMCAT_GUIDE: string = IS_IN_MANUAL
  ? "../docs/guides/TOMCAT-APPLICATION.html"
  : "tomcat-application.html";
