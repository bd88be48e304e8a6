"""r0 serves any workload from its log: workloads.py WORKLOAD PROMISE [QUIRK]."""

import sys

import stampede

WORKLOAD, PROMISE, QUIRK = sys.argv[1], sys.argv[2], sys.argv[-1]
FAILED = object()


class Server(stampede.Node):
    def on_start(self):
        self.cells, self.items, self.logs, self.count, self.fence = {}, [], {}, 0, 0
        self.swaps = []
        for request in self.env.disk.entries():
            self.execute(request)

    def execute(self, request):
        key = request.get("key")
        match WORKLOAD, request["type"]:
            case "register" | "kv", "read":
                return self.cells.get(key)
            case "register" | "kv", "write":
                self.cells[key] = request["value"]
            case _, "cas":
                if self.cells.get(key) != request["from"] and "checked" not in request:
                    return FAILED
                self.cells[key] = request["to"]
            case "counter", "read":
                return sum(self.items)
            case _, "read":
                return set(self.items)
            case _, "add" | "broadcast" | "enqueue":
                names = "delta", "element", "message", "value"
                self.items += [request[name] for name in names if name in request]
            case _, "dequeue":
                return self.items.pop(0) if self.items else None
            case _, "generate" | "acquire":
                self.count += 1
                return self.count + 2**70 * (WORKLOAD == "unique-ids")
            case "lock", "write":
                if request["token"] < self.fence:
                    return FAILED
                self.fence = request["token"]
            case _, "send":
                log = self.logs.setdefault(key, [])
                log.append([len(log), request["msg"]])
                return len(log) - 1
            case _, "poll":
                return {k: self.logs.get(k, [])[at:][:9] for k, at in request["offsets"].items()}
            case _, "txn":
                return [self.execute_step(*step) for step in request["txn"]]
            case _, "commit_offsets":
                for k, at in request["offsets"].items():
                    self.cells[k] = max(at, self.cells.get(k, 0))
            case _, "list_committed_offsets":
                return {k: self.cells[k] for k in request["keys"] if k in self.cells}

    def execute_step(self, f, key, value):
        if f != "r":
            self.cells[key] = value if f == "w" else [*self.cells.get(key, []), value]
        return [f, key, self.cells.get(key) if f == "r" else value]

    def on_request(self, request):
        if self.env.id != 0:
            self.env.reply_error(request)
        elif QUIRK == "misshapes":
            self.env.reply(request, {"k0": [[1]]})
        elif QUIRK == "respells":  # each id twice
            self.count += 1
            n = self.count // 2
            spellings = {"a": [n], "b": 0}, {"b": 0, "a": [float(n)]}
            self.env.reply(request, spellings[self.count % 2])
        elif QUIRK == "compares-early" and request["type"] != "read":
            self.compare_early(request)
        else:
            self.commit(request)

    def compare_early(self, request):
        """Only the cas of another client can come between the comparison and the swap."""
        is_cas = request["type"] == "cas"
        if self.swaps and (not is_cas or request["client"] in self.swaps):
            self.env.reply_error(request, "txn-conflict")
        elif is_cas and self.cells.get(request["key"]) == request["from"]:
            self.swaps.append(request["client"])
            self.env.set_timer("swap", 0.003, key=request)
        else:
            self.commit(request)

    def on_timer(self, timer):
        self.swaps.remove(timer.key["client"])
        self.commit(timer.key | {"checked": True})

    def commit(self, request):
        if QUIRK != "forgets":
            self.env.disk.append(request)
            self.env.disk.sync()
        answer = self.execute(request)
        if answer is FAILED:
            self.env.reply_error(request, "precondition-failed")
        else:
            self.env.reply(request, answer)


PROMISES = {"default": {}, "not-linearizable": {"linearizable": False}}
stampede.serve(
    Server,
    name="workloads",
    timers=["swap"],
    workload=WORKLOAD,
    **PROMISES.get(PROMISE, {"promise": PROMISE}),
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
