"""SWIM: nodes probe each other in turn, and each message carries what its sender believes."""

import random

import stampede

DEFECTS = {
    "ignores-the-dead": "Nobody probes a dead member, so two sides of a cut never meet again.",
    "refutes-in-vain": "A node denies its death without a higher incarnation.",
}
PERIOD = 0.1
ALIVE, SUSPECT, DEAD = range(3)


class Member(stampede.Node):
    def on_start(self) -> None:
        # Of two beliefs about a member, the one with the higher incarnation wins, then the worse.
        self.beliefs = [(0, ALIVE) for _ in self.env.nodes]
        self.round: list[int] = []
        self.target: int | None = None
        self.env.set_timer("period", random.uniform(0, PERIOD))

    def dead(self) -> set[int]:
        return {node for node, (_, status) in enumerate(self.beliefs) if status == DEAD}

    def believe(self, node: int, belief: tuple[int, int]) -> None:
        if belief <= self.beliefs[node]:
            return
        if node != self.env.id:
            self.beliefs[node] = belief
            if belief[1] == SUSPECT:
                self.env.set_timer("confirm", 3 * PERIOD, key=[node, belief[0]])
        elif not self.env.is_planted("refutes-in-vain"):
            self.beliefs[node] = belief[0] + 1, ALIVE

    def tell(self, to: int, type: str, asker: int, target: int) -> None:
        self.env.send(to, type, {"asker": asker, "target": target, "beliefs": self.beliefs})

    def on_timer(self, timer: stampede.Timer) -> None:
        if timer.name == "confirm":
            self.believe(timer.key[0], (timer.key[1], DEAD))
        elif timer.name == "period":
            self.probe_next()
        elif self.target is not None:
            others = [peer for peer in self.env.peers if peer != self.target]
            for helper in random.sample(others, min(2, len(others))):
                self.tell(helper, "Ping", self.env.id, self.target)

    def probe_next(self) -> None:
        if self.target is not None:
            self.believe(self.target, (self.beliefs[self.target][0], SUSPECT))
        if not self.round:
            left_out = self.dead() if self.env.is_planted("ignores-the-dead") else set()
            self.round = [peer for peer in self.env.peers if peer not in left_out]
            random.shuffle(self.round)
        self.target = self.round.pop() if self.round else None
        if self.target is not None:
            self.tell(self.target, "Ping", self.env.id, self.target)
            self.env.set_timer("ask-others", PERIOD / 3)
        self.env.set_timer("period", PERIOD)

    def on_message(self, message: stampede.Message) -> None:
        for node, (incarnation, status) in enumerate(message.body["beliefs"]):
            self.believe(node, (incarnation, status))
        asker, target = message.body["asker"], message.body["target"]
        if message.type == "Ping" and target == self.env.id:
            self.tell(message.sender, "Ack", asker, target)
        elif message.type == "Ping":
            self.tell(target, "Ping", asker, target)
        elif asker != self.env.id:
            self.tell(asker, "Ack", asker, target)
        elif target == self.target:
            self.target = None


def knows_the_dead(nodes: dict[int, Member], run: stampede.Run) -> bool:
    """All living nodes take exactly the dead ones for dead."""
    for number, node in nodes.items():
        assert node.dead() == run.down, f"r{number} takes {sorted(node.dead())} for dead"
    return True


stampede.serve(
    Member,
    name="swim",
    messages=["Ping", "Ack"],
    timers=["period", "ask-others", "confirm"],
    defects=DEFECTS,
    eventually={knows_the_dead: 40},
    timeout=PERIOD,
)
