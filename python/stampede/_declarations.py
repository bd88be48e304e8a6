"""The parts of a handshake that are more than names."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Faults:
    """The faults of machines that the protocol promises to survive."""

    crashes: int | None = None  # how many nodes may crash for ever; None: any minority
    restarts: bool = True  # any node may crash and restart with its disk
    wipes: bool = False  # or with an empty disk


@dataclass(frozen=True)
class Clocks:
    """The largest errors of clocks that the protocol allows."""

    offset: float = 1.0  # seconds, at the start
    drift: float = 1.0  # 1.0: from half to twice the true speed
    jump: float = 0.4  # seconds, forwards


@dataclass(frozen=True)
class Leaders:
    """What the protocol promises while there is no fault, in timeouts. 0 promises nothing."""

    failover: int = 0  # from the loss of a leader that had settled in, until another one leads
    leaderless: int = 0  # the longest time without a leader after any faults
    stays: bool = False  # a leader that has settled in stays


@dataclass(frozen=True)
class Versions:
    """The versions that the node can act as. `env.version` is that of its start."""

    oldest: int = 1
    newest: int = 1
    rolls_back: bool = False  # a node may go back to the version before


@dataclass(frozen=True)
class Role:
    """Groups of nodes with one task, such as shards."""

    name: str
    groups: int = 1
    least: int = 1  # nodes in each group
    most: int = 0  # 0: as `least`
    faults: Faults | None = None  # of each group; None: those of the protocol
    zone: str = ""  # the groups of a zone fail together
    serves_clients: bool = True
