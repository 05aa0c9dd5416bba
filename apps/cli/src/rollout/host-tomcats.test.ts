import { expect, test } from "vitest";
import { listenersIn, tomcatsIn } from "./host-tomcats.js";

const listener = (address: string, port: number): string =>
  `  0: ${address}:${port.toString(16).toUpperCase().padStart(4, "0")} 00000000:0000 0A 0\n`;

const tomcat = (head: string, connectors: string, server = ""): string =>
  `\nsession-mesh-tomcat ${head}\nsession-mesh-xml\n<Server ${server}><Service>${connectors}</Service></Server>`;

test.each([
  ["00000000", "127.0.0.1"],
  ["0500000A", "10.0.0.5"],
  ["0".repeat(32), "127.0.0.1"],
  ["0000000000000000FFFF00000500000A", "10.0.0.5"],
  ["00000000000000000000000001000000", "0000:0000:0000:0000:0000:0000:0000:0001"],
])("a listener on %s is reached at %s", (hex, address) => {
  expect(listenersIn(listener(hex, 8_080))).toEqual([{ address, port: 8_080 }]);
});

test("finds the open HTTP Connectors by their properties and offset, those without TLS first", () => {
  const open = [8_453, 8_091, 8_019].map((port) => listener("00000000", port)).join("");
  const connectors = `<!-- <Connector port="1"/> --><Connector port="8443" SSLEnabled="true"/>
    <Connector port="8009" protocol="AJP/1.3"/><Connector port="\${http}"/><Connector port="9000"/>`;
  const output = open + tomcat("99 /opt/t\nhttp=8081", connectors, 'portOffset="10"');
  expect(tomcatsIn(output)).toEqual([
    {
      base: "/opt/t",
      http: [
        { address: "127.0.0.1", port: 8_091, isTls: false },
        { address: "127.0.0.1", port: 8_453, isTls: true },
      ],
      ports: [8_453, 8_019, 8_091, 9_010],
    },
  ]);
});

test("prefers a system account's Tomcat, leaves out an unreadable one, and takes the one named", () => {
  const connector = '<Connector port="8080"/>';
  const output = `${tomcat("1000 /home/ada/t", connector)}${tomcat("99 /opt/t", connector)}
session-mesh-tomcat 98 /opt/secret\nsession-mesh-xml\n`;
  const bases = (wanted?: string) => tomcatsIn(output, wanted).map(({ base }) => base);
  expect([bases(), bases("/home/ada/t/")]).toEqual([["/opt/t", "/home/ada/t"], ["/home/ada/t"]]);
});
