cmake_minimum_required(VERSION 3.25)
project(percolator LANGUAGES CXX)
find_package(stampede REQUIRED)
stampede_add_protocol(percolator
  TYPE Percolator HEADER percolator.h SOURCES client.cc servers.cc MAIN main.cc TESTS percolator_test.cc
  LIBRARIES stampede::harness)
