"""make_wheel.py COMMAND FOLDER: writes a wheel that holds the command, and prints its path.

It adds to the wheel of python/ what `make install` puts beside the command, and the shared
libraries that a system may lack. pip installs all that below the prefix of the environment.
"""

import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

TREE = Path(__file__).resolve().parent.parent
# A manylinux wheel may expect these of any system.
OF_THE_SYSTEM = re.compile(r"lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|z)\.so")
# The first manylinux_2_N whose libstdc++ has GLIBCXX_3.4.K, by K: the policy of pypa/auditwheel.
GLIBC_WITH_GLIBCXX = {28: 31, 29: 34, 30: 35}
# These are compiled into the command, so their licences go with it.
COMPILED_IN = ["libabsl-dev", "libcli11-dev", "nlohmann-json3-dev"]
LEFT_OUT = shutil.ignore_patterns("__pycache__", ".*", "build", "*.egg-info", "*_test.go")


def run(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def unpack_plain_wheel(work: Path) -> Path:
    """Pip builds in the folder that it is given, so it gets a copy."""
    source = shutil.copytree(TREE / "python", work / "source", ignore=LEFT_OUT)
    offline = ["--no-index", "--no-build-isolation", "--no-deps"]
    run(sys.executable, "-m", "pip", "wheel", "--quiet", *offline, "-w", work, source)
    run(sys.executable, "-m", "wheel", "unpack", "-d", work / "unpacked", *work.glob("*.whl"))
    return next((work / "unpacked").iterdir())


def add_command(command: Path, data: Path) -> list[Path]:
    """Returns the libraries that it has copied."""
    copy, folder = data / "scripts/stampede", data / "data/lib/stampede"
    copy.parent.mkdir(parents=True)
    folder.mkdir(parents=True)
    run("strip", "-o", copy, command)
    # Unlike a RUNPATH, an RPATH also serves the libraries of these libraries.
    run("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib/stampede", copy)
    needed = re.findall(r"(\S+) => (/\S+)", run("ldd", command))
    shipped = {name: Path(path) for name, path in needed if not OF_THE_SYSTEM.match(name)}
    for name, path in shipped.items():
        shutil.copyfile(path, folder / name)
    return list(shipped.values())


def add_licences(libraries: list[Path], folder: Path) -> None:
    folder.mkdir()
    shutil.copyfile(TREE / "LICENSE", folder / "LICENSE")
    owners = [run("dpkg-query", "-S", f"*/{library.resolve().name}") for library in libraries]
    for package in [*COMPILED_IN, *(owner.partition(":")[0] for owner in owners)]:
        shutil.copyfile(f"/usr/share/doc/{package}/copyright", folder / package)


def needed_glibc(files: list[Path]) -> str:
    """The oldest glibc whose systems have all symbols of these files, as in a tag: 2_35."""
    needs = "".join(run("objdump", "-p", file).partition("Version References")[2] for file in files)
    minors = [int(minor) for minor in re.findall(r"GLIBC_2\.(\d+)", needs)]
    here = int((os.confstr("CS_GNU_LIBC_VERSION") or "").split(".")[1])
    newest = max(map(int, re.findall(r"GLIBCXX_3\.4\.(\d+)", needs)))
    minors.append(GLIBC_WITH_GLIBCXX.get(newest, here))
    return f"2_{max(minors)}"


def tag(description: Path, glibc: str) -> None:
    """The command needs no Python."""
    text = description.read_text().replace("Root-Is-Purelib: true", "Root-Is-Purelib: false")
    description.write_text(text.replace("none-any", f"none-manylinux_{glibc}_{platform.machine()}"))


def main(command: Path, out: Path) -> None:
    with tempfile.TemporaryDirectory() as work:
        wheel = unpack_plain_wheel(Path(work))
        data, information = wheel / f"{wheel.name}.data", wheel / f"{wheel.name}.dist-info"
        libraries = add_command(command, data)
        add_licences(libraries, information / "licenses")
        # The command gives a node this copy of the package, whichever Python runs that node.
        for folder in "python", "go":
            shutil.copytree(TREE / folder, data / "data/share/stampede" / folder, ignore=LEFT_OUT)
        shutil.copytree(TREE / "docs", data / "data/share/doc/stampede/docs")
        tag(information / "WHEEL", needed_glibc([command, *libraries]))
        run(sys.executable, "-m", "wheel", "pack", "-d", work, wheel)
        out.mkdir(parents=True, exist_ok=True)
        print(shutil.move(next(Path(work).glob("*-manylinux*.whl")), out))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]))
