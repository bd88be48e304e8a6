"""Lets tests import the package that came with the command. After `pip install`, this can go."""

import os
import shutil
import sys
from pathlib import Path

if command := shutil.which(os.environ.get("STAMPEDE", "stampede")):
    sys.path.append(str(Path(command).resolve().parent.parent / "share/stampede/python"))
