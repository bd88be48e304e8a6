"""Roles, keyed timers, bytes, and a disk that must hold what was synced."""

import stampede


class Node(stampede.Node):
    def on_start(self):
        env = self.env
        env.check(sorted(env.groups) == ["front", "shard0", "shard1"], "the groups are as declared")
        numbers = env.disk.entries()
        if numbers[-1:] == ["taken back"]:  # a crash came before the truncation
            numbers.pop()
        self.size = env.disk.dropped + len(numbers)
        env.check(numbers == list(range(env.disk.dropped, self.size)), "the log has no hole")
        env.disk.truncate(self.size)
        if env.disk.dropped and env.disk.get("size"):
            env.mark("recovers")
        env.report(term=1, leading=env.id == env.groups[env.group][0], data=env.group)
        for key in "ab":
            env.set_timer("beat", 0.02, key={"which": key})

    def on_timer(self, timer):
        disk = self.env.disk
        disk.append(self.size)
        disk.append("taken back")
        self.size += 1
        disk.truncate(self.size)
        disk.drop(max(0, self.size - 3))
        disk.put("size", self.size)
        disk.sync(token=timer.key)

    def on_synced(self, token):
        self.env.broadcast("Beat", b"\0\xff" + token["which"].encode())
        self.env.set_timer("beat", 0.05, key=token)

    def on_message(self, message):
        self.env.check(message.body in (b"\0\xffa", b"\0\xffb"), "bytes arrive whole")
        self.env.check(message.sender in self.env.peers, "a broadcast stays in its group")
        self.env.mark("hears " + message.body[2:].decode())

    def on_request(self, request):
        self.env.check(self.env.group == "front", "only the front is asked")
        self.env.reply(request, 0 if request["type"] == "read" else None)


stampede.serve(
    Node,
    name="shards",
    messages=["Beat"],
    timers=["beat"],
    marks=["recovers", "hears a", "hears b"],
    workload="counter",
    promise="unchecked",
    checks=["election-safety", "convergence"],
    layout=[
        stampede.Role("front"),
        stampede.Role("shard", groups=2, least=2, most=3, serves_clients=False),
    ],
)
