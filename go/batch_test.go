package stampede

import "testing"

func TestABatchIsOneEffectAtItsEnd(t *testing.T) {
	got := answers(t, func(env *Env) {
		var value int
		env.Disk.Batch(func() {
			env.Disk.Put("k", 8)
			env.Disk.Batch(func() { env.Disk.Append(6) })
			env.Disk.Get("k", &value)
			env.ReportState(value)
		})
		env.Disk.Get("k", &value)
		env.ReportState(value)
	}, timer)[0]
	expect(t, got, `[{"do":"report","state":7},{"do":"batch","writes":[{"do":"put","key":"k","value":8},`+
		`{"do":"append","value":6}]},{"do":"report","state":8}]`)
}

func TestAPanicDiscardsABatch(t *testing.T) {
	got := answers(t, func(env *Env) {
		defer func() { _ = recover(); env.Disk.Append(len(env.Disk.Keys())) }()
		env.Disk.Batch(func() { env.Disk.Erase("k"); panic("no") })
	}, timer)[0]
	expect(t, got, `[{"do":"append","value":1}]`)
}

func TestABatchHoldsNoSync(t *testing.T) {
	expect(t, answers(t, func(env *Env) { env.Disk.Batch(env.Disk.Sync) }, timer)[0], "would not cover its batch")
}
