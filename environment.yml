# What `make hunt`, `make test` and `make install` need, from conda-forge. It needs neither apt nor root:
#   micromamba create -f environment.yml && micromamba activate stampede    # or: conda env create, conda activate
# It has no Zydis, so the build leaves out binaries (--cluster, --maelstrom).
name: stampede
channels: [conda-forge, nodefaults]
dependencies:
  - gxx >=14
  - binutils
  - sysroot_linux-64 =2.34  # on ARM64: sysroot_linux-aarch64
  - cmake >=3.25
  - make
  - ninja
  - cli11
  - libabseil
  - libedit
  - nlohmann_json
  - spdlog
  - zlib
  - zstd
  # Optional features
  - asio
  - libboost-devel
  # Tests
  - gmock
  - gtest
  - jq
