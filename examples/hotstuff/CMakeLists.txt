cmake_minimum_required(VERSION 3.25)
project(hotstuff LANGUAGES CXX)
find_package(stampede REQUIRED)
stampede_add_protocol(hotstuff
  TYPE HotStuff HEADER hotstuff.h INVARIANTS invariants.h
  SOURCES hotstuff.cc MAIN main.cc TESTS hotstuff_test.cc)
