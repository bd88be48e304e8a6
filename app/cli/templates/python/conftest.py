"""Lets tests import the package that ships with `stampede`. Not needed after `pip install`."""

import os
import shutil
import sys
from pathlib import Path

if command := shutil.which(os.environ.get("STAMPEDE", "stampede")):
    sys.path.append(str(Path(command).resolve().parent.parent / "share/stampede/python"))
