"""The routes of the contract (app-stack.suite.ts) in Flask, on the app of recipe.py."""
import time
import urllib.request

from flask import jsonify, request, session

recipe = {"__name__": "__main__"}
exec(open("recipe.py").read(), recipe)
application = app = recipe["app"]


@app.before_request
def query():
    """As during a database query, other threads run and take the connection that has just read."""
    time.sleep(0.002)


@app.route("/login")
def login():
    session.clear()
    session["user"] = request.args["user"]
    return "welcome"


@app.route("/set")
def put():
    session.get("user")
    if "gate" in request.args:
        urllib.request.urlopen(request.args["gate"]).read()
    session[request.args["key"]] = request.args["value"]
    return "set"


@app.route("/unset")
def unset():
    del session[request.args["key"]]
    return "unset"


@app.route("/show")
def show():
    return jsonify({key: value for key, value in session.items() if key != "_permanent"})


@app.route("/logout")
def logout():
    session.clear()
    return "bye"


@app.route("/")
def up():
    return "up"
