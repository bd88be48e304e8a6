"""Prints the 20 slowest tests of a JUnit report from CTest or pytest.

slowest_tests.py REPORT
"""

import sys
from xml.etree import ElementTree

if __name__ == "__main__":
    tests = ElementTree.parse(sys.argv[1]).iter("testcase")
    times = [(float(test.get("time", 0)), test.get("name", "")) for test in tests]
    print("The slowest tests:")
    for seconds, name in sorted(times, reverse=True)[:20]:
        print(f"{seconds:8.1f} s  {name[:110]}")
