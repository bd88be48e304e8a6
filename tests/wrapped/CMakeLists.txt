stampede_test(wrapped_test LONG SOURCES shipped_test.cc DEPENDS stampede::hunt stampede::shipped_protocols)
foreach(kind gossip raft replicated-log request-reply)
  string(MAKE_C_IDENTIFIER template_${kind} name)
  add_library(wrapped_${name} OBJECT template_test.cc)
  # clang-tidy would take the placeholders of a template for names, and its included source for a header.
  set_target_properties(wrapped_${name} PROPERTIES CXX_EXTENSIONS OFF EXPORT_COMPILE_COMMANDS OFF)
  target_compile_definitions(wrapped_${name} PRIVATE ProtocolName=${name})
  target_include_directories(wrapped_${name} PRIVATE
    ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/app/cli/templates/${kind})
  target_link_libraries(wrapped_${name} PRIVATE stampede_build_flags stampede_test_flags stampede::hunt GTest::gmock)
  stampede_precompile(test wrapped_${name})
  target_link_libraries(wrapped_test PRIVATE wrapped_${name})
endforeach()
