"""Fails if a test was skipped that could have run here, or if a report has no test.

check_skips.py REPORT...      reports of CTest or pytest, as JUnit XML
"""

import platform
import re
import shutil
import sys
from pathlib import Path
from xml.etree import ElementTree

IS_X86 = platform.machine() == "x86_64"
# Root in a plain container lacks CAP_SYS_ADMIN, as other users do (capabilities(7)).
CAPABILITIES = re.findall(r"CapEff:\s*(\w+)", Path("/proc/self/status").read_text())[0]
IS_ADMIN = int(CAPABILITIES, 16) >> 21 & 1 == 1
# What a skipped test may say, and whether that is expected on this machine.
EXPECTED = {
    # Only builds with a sanitizer have these skips.
    "a sanitizer (owns|runs)|another allocator|the kernel reports none under": True,
    "public histories are missing": not (Path(__file__).resolve().parents[2] / "shared").is_dir(),
    "nothing may be mounted|no network namespace|allows no debugger|setarch -R": not IS_ADMIN,
    "this SQLite has the fix": True,
    "micromamba has not installed": shutil.which("micromamba") is None,
    "the guard is off|not report system calls|none on this processor": not IS_X86,
}


def main() -> int:
    failed = False
    for report in sys.argv[1:]:
        tests = list(ElementTree.parse(report).iter("testcase"))
        if not tests:
            print(f"{report} has no test")
            failed = True
        for test in tests:
            skip = test.find("skipped")
            if skip is None and test.get("status") not in ("disabled", "notrun"):
                continue
            why = "" if skip is None else skip.get("message", "")
            why += "\n" + test.findtext("system-out", "")
            if not any(is_expected and re.search(it, why) for it, is_expected in EXPECTED.items()):
                print(f"{test.get('name')} was skipped, and nobody expects that: {why}")
                failed = True
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
