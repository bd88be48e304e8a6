cmake_minimum_required(VERSION 3.25)
project(pipeline LANGUAGES CXX)
find_package(stampede REQUIRED)
stampede_add_protocol(pipeline
  TYPE Pipeline HEADER pipeline.h SOURCES steps.cc MAIN main.cc TESTS pipeline_test.cc
  LIBRARIES stampede::harness)
