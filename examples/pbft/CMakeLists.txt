cmake_minimum_required(VERSION 3.25)
project(pbft LANGUAGES CXX)
find_package(stampede REQUIRED)
stampede_add_protocol(pbft
  TYPE Pbft HEADER pbft.h INVARIANTS invariants.h
  SOURCES replica.cc client.cc lies.cc MAIN main.cc TESTS pbft_test.cc)
