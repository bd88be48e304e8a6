package main

import (
	"testing"

	"stampede.invalid/stampede/stampedetest"
)

func TestSurvivesFaults(t *testing.T) {
	stampedetest.Hunt(t, 20)
}

func TestChecksNoticeThePlantedDefect(t *testing.T) {
	stampedetest.Find(t, 1000, "--defect", "planted-defect", stampedetest.Expect("same-commands"))
}

func TestScenarios(t *testing.T) {
	stampedetest.Run(t, "scenarios")
}
