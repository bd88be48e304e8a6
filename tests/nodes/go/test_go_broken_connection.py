"""A Go node on an ordered network hears of every gap in what its peers send."""

import shlex

from conftest import hunt


def test_a_go_node_is_told_of_each_broken_connection(go_nodes):
    node = shlex.join([go_nodes, "streams"])
    options = ["--events", 300, "--faults", "drop,restart", "--no-shrink"]
    code, said = hunt(node, *options, "--defect", "does-not-listen")
    assert code == 1 and "a connection has no gaps" in said, said
    code, said = hunt(node, *options)
    assert code == 0, said
