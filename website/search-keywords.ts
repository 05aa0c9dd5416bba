/**
 * Other words under which the search finds a section, by page and anchor. The most usual word belongs
 * in the heading itself. A word for another product or task needs its own sentence in the section.
 * The build fails if a section here is not in the index.
 */
export const KEYWORDS: Record<string, Record<string, string>> = {
  index: {
    "session-mesh":
      "overview, introduction, session replication, clustering, high availability, HA",
    "start-with-tomcat": "quick start, quickstart, getting started, download",
    "install-the-library": "npm install, yarn, pnpm",
    limits: "limitations, known issues, data loss",
    status: "license, production ready, stable, maturity",
  },
  "guides/CONTAINERS": {
    kubernetes: "k8s, Helm chart",
    "1-build-the-images": "Docker image, Dockerfile",
    "in-your-own-manifests":
      "readiness probe, liveness probe, preStop, headless service, autoscaling",
    "when-a-pod-crashes": "CrashLoopBackOff, evicted",
    "sessions-that-outlast-all-pods": "StatefulSet, persistent volume, PVC",
    compose: "Docker Compose",
    "ecs-and-swarm": "AWS, cloud",
  },
  "guides/DEPLOYING": {
    "a-first-cluster": "production setup, checklist",
    "more-variables": "environment variables, env vars",
    "health-checks": "healthcheck endpoint, URL, liveness, readiness probe",
    "stopping-a-node": "graceful shutdown, SIGTERM, connection draining, zero downtime",
  },
  "guides/EXPRESS": {
    express: "Express, express.js, Node middleware",
    "when-requests-overlap": "race condition, concurrent, parallel, AJAX, lost update",
  },
  "guides/EXPRESS-RECIPES": {
    "socketio-and-ws": "WebSocket",
  },
  "guides/HOW-IT-WORKS": {
    "when-to-choose-something-else":
      "comparison, compare, alternatives, versus, vs Redis, JDBC, database, serverless, Lambda",
    "every-machine-has-every-session":
      "replication factor, master, leader, primary, single point of failure",
    "a-write": "synchronous, asynchronous replication",
    "a-crash":
      "how long failover takes, server dies, node failure, minimum number of nodes, how many servers",
    "a-network-partition": "split brain, quorum, netsplit, network outage",
    "all-machines-stop":
      "power outage, power loss, cold start, full cluster restart, sessions survive restart",
  },
  "guides/JAVA-COLLECTIONS": { "collections-that-merge": "shopping cart, basket, CRDT, HashMap" },
  "guides/JAVA-FRAMEWORKS": { libraries: "OAuth, OIDC, OpenID Connect" },
  "guides/MIGRATING": {
    "migrating-from-another-store-and-back": "migrate from Redis, replace Redis, switch",
  },
  "guides/MONITORING": {
    "when-an-alert-fires": "alerting, runbook, on call",
    prometheus: "alert rules, Alertmanager, scrape, exporter",
    "clock-off": "clock skew, time drift, time sync, NTP, chrony",
    "copies-differ": "out of sync, inconsistent, diverged",
    "node-refused": "wrong secret, mismatch, authentication failed",
    "peer-behind": "replication lag, delay, backlog",
    "node-starved": "high CPU usage, load, swap",
    "out-of-files": "too many open files, EMFILE, ulimit, file descriptors",
  },
  "guides/NETWORK": {
    addresses: "bind address, network interface, IPv6, seed list",
    "web-application-firewalls": "WAF, ModSecurity, OWASP, 403 forbidden",
    dns: "service discovery, hostname",
    "rotate-secrets":
      "key rotation, change password, shared secret, leaked, compromised, credentials",
    cookies: "cookie name, consent",
    "tls-and-ssl-certificates":
      "self-signed, encryption in transit, encrypt traffic, mTLS, HTTPS, renew certificate",
  },
  "guides/PROXIES": {
    "load-balancers-and-proxies": "reverse proxy, load balancing",
    "sticky-sessions": "session affinity, stickiness, jvmRoute, round robin, non-sticky",
    caches: "CDN, wrong user, sees another user's session",
    "a-new-apache": "httpd, mod_proxy_balancer",
  },
  "guides/RECIPES": {
    php: "php-fpm, php.ini",
    django: "Python",
    rails: "Ruby",
  },
  "guides/RECOVERY": {
    backups: "back up, dump",
    "rebuild-a-lost-cluster": "disaster recovery",
    "restore-a-snapshot-of-a-machine": "VM, VMware, revert",
    "join-a-machine-anew": "rejoin, reinstall, replace a failed server",
    "copy-or-move-a-machine": "change IP address, rename hostname, clone VM, template, staging",
  },
  "guides/SIDECAR": {
    configuration: "config file location, settings",
    security: "hardening, Redis password, authentication, NOAUTH",
    "red-hats-family": "RHEL, CentOS, Rocky, AlmaLinux, rpm, yum, dnf, SELinux",
    "the-tarball-and-npm": "offline install, air-gapped",
    ansible: "automation, playbook",
  },
  "guides/SPRING-BOOT": {
    "2-add-the-starter": "Maven, Gradle, dependency, pom.xml",
  },
  "guides/STORAGE-AND-SIZING": {
    storage: "persistence, persist sessions to disk, data directory, where sessions are stored",
    sizing: "how much memory usage, RAM, hardware requirements, capacity planning",
    "many-nodes-and-distant-ones":
      "maximum cluster size, scaling, multiple data centers, datacenter, multi region, WAN, availability zones",
    "large-sessions": "big session size",
  },
  "guides/TOMCAT": {
    "1-install-the-package": "installation, apt, deb, Debian, Ubuntu",
    "2-connect-the-site": "setup, live site",
  },
  "guides/TOMCAT-BY-HAND": {
    "4-start-the-sidecars": "create cluster, join token",
    "6-configure-apache-and-the-load-balancer": "HAProxy config, health check",
  },
  "guides/TOMCAT-APPLICATION": {
    checklist:
      "serializable, serialization, code changes, distributable, session ID length, Hibernate, JPA",
    "coming-from-deltamanager": "migrate, SimpleTcpCluster, BackupManager, Tribes",
  },
  "guides/TOMCAT-DEPLOYS": {
    "deploy-a-war": "rolling deployment, redeploy, release",
    "ansible-jenkins-and-your-own-scripts": "CI/CD pipeline",
    "change-a-session-class":
      "serialVersionUID, InvalidClassException, ClassNotFoundException, ClassCastException, deserialization",
    "roll-back": "rollback, revert, undo a failed deploy",
    "restart-the-site": "rolling restart, reboot server, kernel update, maintenance window",
    verify: "test failover, check that replication works, smoke test",
  },
  "guides/TOMCAT-MAINTENANCE": {
    "automatic-updates": "OS patching, unattended upgrades",
    "add-a-machine": "add node, new server, third server, scale out, scale up, expand cluster",
    "remove-a-machine-or-an-instance": "remove node, decommission, retire server, scale down",
    "several-instances-on-a-machine": "multiple Tomcats, same host",
    "update-tomcat": "upgrade Tomcat",
    "replace-tomcats-key": "rotate key",
    "remove-session-mesh": "uninstall, disable, turn off, purge",
  },
  "guides/TROUBLESHOOTING": {
    troubleshooting: "FAQ, help, not working",
    "firewall-ports":
      "open ports, default port, iptables, ufw, firewalld, security group, multicast, UDP",
    "log-files": "logging, log location, log level, debug, verbose, syslog, journald, logrotate",
    "users-are-logged-out-after-a-deploy":
      "sessions lost after restart, sessions disappear, random logouts, kicked out, not replicating, not shared",
    "a-login-does-not-hold": "login fails, login loop, login twice",
    "a-login-opens-another-application": "two applications share sessions",
    "session-timeout":
      "expires too early, too soon, purge old sessions, idle, inactivity, lifetime, TTL, expiration",
    "users-get-503": "service unavailable, 502 bad gateway, 504, health check fails, backend down",
    "jsf-or-vaadin-pages-fail": "ViewExpiredException",
    "the-proxy-answers-400": "bad request, header too large, cookie too big, 431",
    "tomcat-stops-slowly": "slow shutdown, hangs",
    "an-attribute-is-missing":
      "java.io.NotSerializableException, not serializable, null after failover",
    "out-of-memory-outofmemoryerror":
      "OOM killer, OOMKilled, memory leak, high memory, Java heap space, heap size",
    "requests-are-slow":
      "high latency, response time, read timed out, GC pauses, high CPU, performance tuning",
    "the-disk-fills": "disk full, disk space, disk usage, no space left on device, ENOSPC, cleanup",
    "the-sidecar-does-not-start":
      "service failed to start, won't start, address already in use, EADDRINUSE, port conflict",
    "machines-do-not-find-each-other":
      "node cannot join, cluster not forming, unreachable, connection timed out, no route to host",
    "nobody-can-log-in-to-a-node-app": "cookie not set, secure cookie, SSL termination, offloading",
  },
  "guides/UPGRADING": {
    upgrading:
      "upgrade, update, new version, downgrade, breaking changes, release notes, changelog, mixed versions",
  },
  "guides/VISUALIZER": {
    "watching-a-live-cluster": "web UI, GUI, admin console",
  },
  "reference/API": {
    "options-of-meshsession": "cookie flags, SameSite, HttpOnly, Secure, domain, subdomain",
  },
  "reference/BENCHMARKS": {
    benchmarks: "performance, overhead, latency, throughput, load test",
    "other-costs": "network bandwidth",
  },
  "reference/CLI": {
    "the-command": "CLI, command line, exit codes",
    status: "check cluster health, list nodes, members, show version",
    sessions:
      "list, count, inspect active sessions, how many users are online, who is logged in, number of logged in users",
    logout:
      "force logout, kick user, kill, delete, invalidate, revoke, terminate session, clear all sessions",
    drain: "maintenance mode, take a server out of rotation",
    forget: "remove dead node",
    init: "change port, custom port",
    doctor: "diagnose, diagnostics, validate config",
    refill: "corrupt database, repair, resync, compact",
    grant: "permission denied, permissions, non-root",
  },
  "reference/LIMITS": {
    "the-most-used-limits": "max sessions, maximum session size, too large",
    "a-full-node": "too many sessions, eviction, bots",
    "detecting-failed-nodes": "heartbeat interval, failure detection",
  },
  "reference/PROMISES": {
    "what-session-mesh-guarantees": "eventual consistency, durability",
    "p3-a-logout-is-final": "logout not working, still logged in",
    "a-poll-during-a-login": "background polling, AJAX, double click, lost login",
    "how-writes-merge": "conflict resolution, last write wins",
  },
  "reference/SIDECAR-SETTINGS": {
    "how-values-are-read": "environment variables",
    systemd: "systemctl, service, unit file, start on boot",
  },
  "reference/SPRING-BOOT-STARTER": {
    properties: "application.properties, application.yml",
    "log-out-everywhere": "Spring Security, concurrent login limit, maximumSessions",
  },
  "reference/SYSTEMS": {
    "supported-systems":
      "system requirements, prerequisites, compatibility, Java version, JDK, Java 8, Java 11, Java 17, Java 21, Tomcat versions, Tomcat 8, Tomcat 9, Tomcat 10, Tomcat 11, Windows, macOS, ARM",
  },
  "reference/TOMCAT-MANAGER": {
    "options-of-the-manager": "context.xml, configuration",
    "a-new-session-id": "session fixation, JSESSIONID changes",
    listeners: "HttpSessionListener",
    "single-sign-on": "SSO",
    "sealed-sessions": "encryption at rest",
    "local-attributes": "exclude attribute, filter",
    "locked-objects": "ConcurrentModificationException, deadlock, stuck threads",
    "look-inside": "JMX, MBean",
  },
  "internals/THREAT-MODEL": {
    "threat-model": "security review, audit, vulnerability, hijacking, stolen cookie",
    "what-is-stored": "personal data, privacy, encryption at rest",
  },
};
