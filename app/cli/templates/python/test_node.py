from pathlib import Path

import stampede

NODE = Path(__file__).with_name("node.py")


def test_survives_faults():
    stampede.hunt(NODE, runs=20)


def test_checks_notice_the_planted_defect():
    stampede.find(NODE, defect="planted-defect", violation="same-commands")


def test_scenarios():
    stampede.run(NODE, NODE.with_name("scenarios"))
