/** `tomcat install` beside a running application with the same name. */
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";
import {
  missingForMachine,
  onScratchMachine,
  TOMCAT_BASE,
} from "../compat/versions/scratch-machine.js";

const missing = missingForMachine();

// A second sidecar reports the shop as a Tomcat would, so that it runs on another machine.
const SCRIPT = `
  session-mesh init --no-start --address 127.0.0.1 </dev/null >&2
  session-mesh serve --config /etc/session-mesh.json --warmUpMs 0 >&2 &
  session-mesh status --wait 60 >&2
  (umask 077; echo '{ "node": "web2", "cluster": "default", "seeds": ["127.0.0.1:7946"],
    "secretFile": "/etc/session-mesh/secret", "idKeyFile": "/etc/session-mesh/id-key",
    "listen": { "host": "127.0.0.1", "port": 7000 }, "redis": { "listen": "127.0.0.1:7001" } }' >/run/other.json)
  SESSION_MESH_CONTROL_DIR=/run/other session-mesh serve --config /run/other.json >&2 &
  other() { redis-cli -p 7001 "$@"; }
  until [ "$(other MESH.INFO 2>&1 | tail -1)" = 1 ]; do sleep 0.2; done
  shop=$(other MESH.NAMESAKE tomcat:/: /srv/shop Shop index.jsp | head -1)
  report() { other MESH.REPORT shop / serving 0 1 1; other MESH.FACTS shop fingerprint "$shop"; }
  report >/dev/null
  while sleep 1; do report; done >/dev/null &

  cd ${TOMCAT_BASE}
  mkdir -p webapps/ROOT/WEB-INF
  install() {
    echo "<web-app><display-name>$1</display-name></web-app>" >webapps/ROOT/WEB-INF/web.xml
    if session-mesh tomcat install ${TOMCAT_BASE} >/run/said 2>&1; then
      echo "$1: installed"
      session-mesh tomcat uninstall ${TOMCAT_BASE} >&2
    else
      echo "$1: $(grep SM_ /run/said) $(grep -c MeshManager conf/context.xml)"
    fi
  }
  sed -i 's|jvmRoute="web1"/>|defaultHost="localhost"><Host name="localhost"/></Engine>|' conf/server.xml
  install Staff
  install "Shop 2"
  echo sessionMeshInstance=staff >conf/catalina.properties
  install Staff`;

test("refuses a stranger until its instance has a name, and no release", ({ skip }) => {
  skip(missing !== undefined, missing);
  expect(onScratchMachine(ROOT, SCRIPT).toString().trim().split("\n")).toEqual([
    expect.stringMatching(/^Staff: .*"\/" on web1.* on web2, .*SM_SETUP_NAMESAKE.* 0$/),
    "Shop 2: installed",
    "Staff: installed",
  ]);
}, 150_000);
