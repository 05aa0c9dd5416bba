/** A JSP that fails after its first 8 KB keeps the status 200, and shows its `errorPage` below. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { Application } from "../../../../apps/cli/src/tomcat/local/application.js";
import { askPage } from "../../../../apps/cli/src/tomcat/release/probe.js";
import { Browser, runNode } from "../../../kit/index.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { answerOf, PATIENCE_MS } from "./machine.js";
import { missing, VERSIONS, shareSite } from "./site.js";

const PAGE = `<%@ page errorPage="sorry.jsp" %><%
  for (int i = Integer.parseInt(request.getParameter("kb")) * 128; i > 0; i--) out.print("12345678");
  if (request.getParameter("fails") != null) throw new IllegalStateException("no cart");
%>`;

const WEB_XML = `<web-app><servlet>
  <servlet-name>jsp</servlet-name><servlet-class>org.apache.jasper.servlet.JspServlet</servlet-class>
</servlet><servlet-mapping>
  <servlet-name>jsp</servlet-name><url-pattern>*.jsp</url-pattern>
</servlet-mapping></web-app>`;

/** Debian has no compiler for the JSPs of Tomcat 11. */
const WITH_JASPER = VERSIONS.filter((each) => each !== "11");

describe.skipIf(missing).each(WITH_JASPER)("on Tomcat %s", { timeout: PATIENCE_MS }, (version) => {
  const site = shareSite(version);

  beforeAll(async () => {
    const { machine } = site();
    machine.write("pages/cart.jsp", PAGE);
    machine.write("pages/sorry.jsp", '<%@ page isErrorPage="true" %>Sorry');
    machine.write("pages/WEB-INF/web.xml", WEB_XML);
    renameSync(join(machine.base, "pages"), join(machine.base, "webapps/pages"));
    await machine.untilAnswers("/pages/cart.jsp?kb=0", "200 ");
  }, PATIENCE_MS);

  test.each([
    ["kb=100", 200],
    ["kb=1&fails", 500],
    ["kb=9&fails", 500],
    ["kb=100&fails", 500],
  ])("a deploy takes the page with %s for a %i", async (query, status) => {
    const app = { connectors: [site().machine.url], host: "localhost", path: "/pages" };
    const answer = await askPage(app as unknown as Application, `/pages/cart.jsp?${query}`, 60_000);
    expect(answer).toEqual({ status });
  });

  test("users get the page as from a plain Tomcat, and status counts it as failed", async () => {
    const url = `${site().machine.url}/pages/cart.jsp?kb=100`;
    for (const user of [new Browser(), new Browser(), new Browser()]) {
      for (let count = 0; count < 2; count++) await answerOf(user.fetch(url));
      const { status, text } = await user.get(`${url}&fails`);
      expect([status, text.slice(-5)]).toEqual([200, "Sorry"]);
    }
    const status = async (): Promise<string> => {
      const program = runNode([...BUILT, "status"]);
      await program.exited;
      return program.output;
    };
    await expect.poll(status, { timeout: 30_000 }).toMatch(/\/pages .*3 of its users' last 6 /);
  });
});
