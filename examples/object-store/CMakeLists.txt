cmake_minimum_required(VERSION 3.25)
project(lsm LANGUAGES CXX)
find_package(stampede REQUIRED)
stampede_add_protocol(lsm
  TYPE Lsm HEADER lsm.h INVARIANTS invariants.h SOURCES writer.cc maintenance.cc MAIN main.cc TESTS lsm_test.cc
  LIBRARIES stampede::harness)
