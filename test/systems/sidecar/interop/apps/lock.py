"""What redis-py's Lock says and leaves behind, one line each; times rounded to minutes."""
import sys

import redis

server = redis.Redis(port=int(sys.argv[1]))


def tell(what, value):
    print(what, value, "ttl", round(server.pttl("lock:cart") / 60_000))


def refused(act):
    try:
        return act()
    except redis.exceptions.LockError as error:
        return type(error).__name__


first = server.lock("lock:cart", timeout=20 * 60)
second = server.lock("lock:cart", timeout=20 * 60)
tell("taken", first.acquire(blocking=False))
tell("taken by another", second.acquire(blocking=False))
tell("for 10 minutes longer", first.extend(10 * 60))
tell("for 5 minutes", first.extend(5 * 60, replace_ttl=True))
tell("for as long as at first", first.reacquire())
token = first.local.token
tell("let go", first.release())
tell("taken by another now", second.acquire(blocking=False))
first.local.token = token
tell("let go by who had it", refused(first.release))
tell("kept by who had it", refused(first.reacquire))
tell("let go", second.release())
endless = server.lock("lock:cart")
tell("taken without an end", endless.acquire(blocking=False))
tell("let go", endless.release())
server.hset("lock:cart", "a", "b")
first.local.token = token
try:
    first.release()
except redis.exceptions.ResponseError as error:
    tell("a hash", error)
server.delete("lock:cart")
