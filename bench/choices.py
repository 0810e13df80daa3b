"""The tools of `cluster-choices`: calls to a gateway, periods of time, traces and a firewall."""

import contextlib
import dataclasses
import datetime
import http.client
import json
import pathlib
import re
import subprocess
import time

from clusters import LAUNCHER, show, spread
from measure import Failed, run


def show_all(what, values, remark=""):
    show(what, spread(list(values)), "", remark)


class Gateway:
    """One connection to the API of a node."""

    def __init__(self, cluster, number):
        self.connection = http.client.HTTPConnection(f"127.0.1.{number}", 9001, timeout=60)
        self.headers = {"Authorization": cluster.authorization()}

    def call(self, method, path, body=None):
        try:
            self.connection.request(method, f"/api/v1/{path}", body, self.headers)
            answer = self.connection.getresponse()
            text = answer.read()
        except (OSError, http.client.HTTPException) as e:
            self.connection.close()
            raise Failed(f"{method} {path}: {e}") from e
        if answer.status >= 300:
            raise Failed(f"{method} {path}: {text.decode()}")
        return text


def nodes(cluster):
    """The rows of `millrace nodes`, by the number of the machine."""
    return {int(node["host"].split(".")[-1]): node for node in json.loads(cluster.ask("nodes", "--json"))}


def leader_of(cluster):
    return next(number for number, node in nodes(cluster).items() if node["leader"])


def command(cluster, number, *words):
    """Runs a command at this node's own gateway."""
    return run([LAUNCHER, *map(str, words)], env=cluster.env(number, MILLRACE_DIRECT="never"))


def stop(cluster, number):
    cluster.nodes[number].terminate()
    cluster.nodes[number].wait()


def start(cluster, number):
    cluster.up(number, "--port", "9001")


def seconds_of(timestamp):
    return datetime.datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", timestamp)).timestamp()


@dataclasses.dataclass(frozen=True)
class Span:
    """A period, in seconds of the wall clock."""

    begin: float
    end: float

    def millis(self):
        return 1000 * (self.end - self.begin)

    def of(self, spans):
        """Those that begin in this period."""
        return [span for span in spans if self.begin <= span.begin < self.end]


def timed(step, *words):
    begin = time.time()
    step(*words)
    return Span(begin, time.time())


def millis_in(spans):
    """For how long at least one of the spans lasted.

    >>> millis_in([Span(0, 2), Span(1, 3), Span(5, 6)])
    4000
    """
    total, reached = 0, 0
    for span in sorted(spans, key=lambda one: one.begin):
        total += max(0, span.end - max(reached, span.begin))
        reached = max(reached, span.end)
    return 1000 * total


def jdk_tools(cluster):
    """The folder `bin` of the JDK that runs the nodes."""
    pid = next(node.pid for node in cluster.nodes.values() if node.poll() is None)
    return pathlib.Path(f"/proc/{pid}/exe").resolve().parent


@contextlib.contextmanager
def traced(cluster, number, **methods):
    """Yields a dictionary. After the `with`, it has the spans of all calls of each method."""
    pid = cluster.nodes[number].pid
    tools = jdk_tools(cluster)
    settings, recording = cluster.folder / "trace.jfc", cluster.folder / "trace.jfr"
    names = {f"dev.millrace.{method}": name for name, method in methods.items()}
    settings.write_text(
        '<configuration version="2.0"><event name="jdk.MethodTrace">'
        '<setting name="enabled">true</setting><setting name="stackTrace">false</setting>'
        f'<setting name="threshold">0 ms</setting><setting name="filter">{";".join(names)}</setting>'
        "</event></configuration>"
    )
    calls = {name: [] for name in methods}
    recording.unlink(missing_ok=True)
    run([tools / "jcmd", str(pid), "JFR.start", "name=bench", f"settings={settings}"])
    yield calls
    run([tools / "jcmd", str(pid), "JFR.stop", "name=bench", f"filename={recording}"])
    text = subprocess.check_output([tools / "jfr", "print", "--json", "--events", "jdk.MethodTrace", recording])
    for event in (event["values"] for event in json.loads(text)["recording"]["events"]):
        method = event["method"]
        begin = seconds_of(event["startTime"])
        minutes, seconds = re.fullmatch(r"PT(?:(\d+)M)?(?:([\d.]+)S)?", event["duration"]).groups("0")
        name = names[f"{method['type']['name'].replace('/', '.')}::{method['name']}"]
        calls[name].append(Span(begin, begin + 60 * int(minutes) + float(seconds)))
    for name, method in methods.items():
        if not calls[name]:
            raise Failed(f"{method}: never called: has it another name now?")


@contextlib.contextmanager
def firewall(*matches):
    rules = "".join(f"{match} drop; " for match in matches)
    table = "table ip bench { chain in { type filter hook input priority 0; %s}; }" % rules
    subprocess.run(["nft", "-f", "-"], input=table, text=True, check=True)
    try:
        yield
    finally:
        subprocess.run("nft delete table ip bench".split(), check=True)
