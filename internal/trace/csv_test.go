package trace

import (
	"fmt"
	"strings"
	"testing"
)

const export = `time,jobs,idle,desired_replicas,decided_replicas,current_replicas
2024-03-15T10:00:00Z,0,,0,0,0
2024-03-15T10:00:15Z,12,,3,1,0
2024-03-15T10:00:30Z,,,3,3,1
2024-03-15T10:00:45Z,15,,3,3,3
2024-03-15T10:05:45Z,3,,1,3,3
`

var shapes = []struct{ name, text, flags, want, note string }{
	{"clean", clean, "", result, ""},
	{"no header", body, "", "column 2: 0=1.5 60=2000 120=0; end 180", ""},
	{"days without a header", "2024-03-15 5\n2024-03-16 7\n", "", "column 2: 0=5 86400=7; end 172800", ""},
	{"missing rows", "seconds,a\n0,1\n60,2\n120,3\n300,4\n360,5\n", "", "a: 0=1 60=2 120=3 180=NaN 300=4 360=5; end 420", "2m0s in 1 gap"},
	{"missing rows held", "seconds,a\n0,1\n60,2\n120,3\n300,4\n360,5\n", "--max-gap 3m", "a: 0=1 60=2 120=3 300=4 360=5; end 420", ""},
	{"empty cells", "seconds,a\n0,\n60,2\n120,null\n180\n240,0\n", "", "a: 0=NaN 60=2 120=NaN 240=0; end 300", "3m0s in 2 gaps"},
	{"jitter", "seconds,a\n0,1\n5,2\n11,3\n16,4\n", "", "a: 0=1 5=2 11=3 16=4; end 21", ""},
	{"irregular", "seconds,a\n0,1\n10,2\n40,3\n400,4\n", "", "a: 0=1 10=2 40=3 400=4; end 430", "irregular"},
	{"irregular with a limit", "seconds,a\n0,1\n10,2\n40,3\n400,4\n", "--max-gap 1m", "a: 0=1 10=2 40=3 100=NaN 400=4; end 430", "5m0s in 1 gap"},
	{"export", export, "", "jobs: 0=0 15=12 30=NaN 45=15 345=3; idle: 0=NaN; end 360", `not used: "desired_replicas"`},
	{
		"export from a spreadsheet", replace(export, "_r", " R", "\n", ",\n"), "",
		"jobs: 0=0 15=12 30=NaN 45=15 345=3; idle: 0=NaN; end 360", `not used: "desired Replicas"`,
	},
	{"replica counts", "seconds,a,ready_replicas\n0,1,2\n9,3,4\n", "", "a: 0=1 9=3; end 18", `not used: "ready_replicas"`},
	{"export's replicas", export, "--column current_replicas", "current_replicas: 0=0 15=0 30=1 45=3 345=3; end 360", ""},
	{"selection", "seconds,a,b,c\n0,1,2,3\n9,4,5,6\n", "--column C --column 2", "c: 0=3 9=6; a: 0=1 9=4; end 18", ""},
	{"numeric names", "Time,200,500\n2024-03-15 10:00,1,2\n2024-03-15 10:01,3,4\n", "", "200: 0=1 60=3; 500: 0=2 60=4; end 120", ""},
	{"time column", "a,b\n7,0\n5,60\n", "--time-column b", "a: 0=7 60=5; end 120", "read as seconds"},
	{"unit in the name", "Time (ms),a\n500,1\n1500,2\n", "", "a: 0=1 1=2; end 2", ""},
	{"unit by flag", "time,a\n0,1\n1.5,2\n", "--time-unit m", "a: 0=1 90=2; end 180", ""},
	{"durations", "time,a\n0,1\n1m30s,2\n", "", "a: 0=1 90=2; end 180", "read as seconds"},
	{"hours and minutes", "time,a\n9:00,1\n9:15,2\n", "", "a: 0=1 900=2; end 1800", "hours:minutes"},
	{"minutes and seconds", "time,a\n9:00,1\n9:15,2\n", "--time-unit s", "a: 0=1 15=2; end 30", ""},
	{"thousands in times", "seconds,a\n600,1\n\"1,200\",2.5\n", "", "a: 0=1 600=2.5; end 1200", ""},
	{"late date order", "t,a\n12/01/2024,1\n13/01/2024,2\n", "", "a: 0=1 86400=2; end 172800", ""},
	{"late decimal mark", "seconds;a\n0;1.234\n9;2,5\n", "", "a: 0=1234 9=2.5; end 18", ""},
	{
		"clocks go back", "t,a\n2024-10-27 02:00,1\n2024-10-27 02:30,2\n2024-10-27 02:00,3\n2024-10-27 02:30,4\n2024-10-27 03:00,5\n",
		"--time-zone Europe/Berlin", "a: 0=1 1800=2 3600=3 5400=4 7200=5; end 9000", "",
	},
	{
		"joined at different intervals", "seconds,a,b\n0,1,7\n30,2,\n60,3,8\n90,4,undefined\n120,5,9\n150,6,\n", "",
		"a: 0=1 30=2 60=3 90=4 120=5 150=6; b: 0=7 60=8 120=9; end 180", `"b" has its own interval`,
	},
	{
		"joined at different times", "seconds,a,b\n0,1,\n0.5,,7\n60,2,\n60.5,,8\n120,3,\n120.5,,9\n", "",
		"a: 0=1 60=2 120=3; b: 0=NaN 0.5=7 60.5=8 120.5=9; end 180.5", "own interval",
	},
	{
		"series as rows", "seconds,queue,n\n0,x,1\n0,y,2\n60,x,3\n120,x,4\n", "--series-column queue --column y --column x",
		"y: 0=2 60=NaN; x: 0=1 60=3 120=4; end 180", "2m0s in 1 gap",
	},
	{"only times", "time\n2024-03-15 10:00:04\n2024-03-15 10:00:00\n2024-03-15 10:00:00\n", "", "events: 0 0 4; end 6", ""},
	{"times and text", "seconds,path\n0,/a\n3,/b\n30,/a\n", "", "events: 0 3 30; end 45", "one event"},
	{"requests with sizes", "seconds,size\n0,48\n0.05,31\n0.2,7\n0.9,3\n", "", "events: 0 0.05 0.2 0.9; end 1.2", "one event"},
	{"sizes as samples", "seconds,size\n0,48\n0.05,31\n0.2,7\n0.9,3\n", "--column size", "size: 0=48 0.05=31 0.2=7 0.9=3; end 1.05", "irregular"},
	{"events by flag", replace(clean, "2000", "#DIV/0!"), "--events", "events: 0 60 120; end 180", ""},
	{
		"range query", `{"status":"success","data":{"resultType":"matrix","result":[
		{"metric":{"q":"a"},"values":[[1710496800,"1"],[1710496860,"+Inf"],[1710496920,"2"],[1710497100,"3"]]},
		{"metric":{},"values":[[1710496920,"5"]]}]}}`, "",
		`{q="a"}: 0=1 60=NaN 120=2 180=NaN 300=3; value: 0=NaN 120=5 180=NaN; end 360`, "3m0s in 2 gaps",
	},
}

func TestShapes(t *testing.T) {
	for _, c := range shapes {
		t.Run(c.name, func(t *testing.T) {
			got := mustRead(t, c.text, c.flags)
			wantTrace(t, got, c.want)
			wantNote(t, got, c.note)
		})
	}
}

func TestSparseIrregularRowsNeedAFlag(t *testing.T) {
	text := "seconds,duration\n"
	for i := range 30 {
		text += fmt.Sprintf("%d,%d\n", i*i*i, i)
	}
	_, err := Read(strings.NewReader(text), "jobs.csv", Options{})
	wantError(t, err, "line 2", "--events", `--column "duration"`)
	if got := mustRead(t, text, "--events"); len(got.Events) != 30 || !got.Start.IsZero() {
		t.Errorf("--events: start %v, %s", got.Start, describe(got))
	}
	if got := mustRead(t, text, "--column duration"); len(got.Series[0].Samples) != 30 {
		t.Errorf("--column: %s", describe(got))
	}
}

func TestIdenticalRowsOfALogAreNotMerged(t *testing.T) {
	text := "seconds,status\n"
	for i := range 30 {
		text += fmt.Sprintf("%d,200\n", i/3)
	}
	_, err := Read(strings.NewReader(text), "requests.csv", Options{})
	wantError(t, err, "20 of 30 rows", "--events", "--series-column")
	if got := mustRead(t, text, "--events"); len(got.Events) != 30 {
		t.Errorf("--events: %s", describe(got))
	}
}

func TestColumnsThatStartAfterTheHead(t *testing.T) {
	text := "seconds,a,late,remark\n"
	for i := range 2 * headRows {
		text += fmt.Sprintf("%d,1,,\n", i)
	}
	got := mustRead(t, text+"400,1,7,deployed\n", "")
	if len(got.Series) != 2 || got.Series[1].Samples[1].Value != 7 {
		t.Errorf("got %s", describe(got))
	}
	wantNote(t, got, `Columns not used: "remark"`)
}

func TestTimes(t *testing.T) {
	const want = "2024-03-05T14:07:00Z"
	for _, c := range []struct{ text, flags, want string }{
		{"2024-03-05T14:07:00", "", want},
		{"2024-03-05T15:07:00+01:00", "", want},
		{"2024-03-05 08:37:00-0530", "", want},
		{"2024-03-05 14:07:00+00", "", want},
		{"2024-03-05 15:07:00 +0100 CET", "", want},
		{"2024-03-05 15:07:00 CET", "--time-zone Europe/Berlin", want},
		{"2024/3/5 14:07 UTC", "", want},
		{"05.03.2024 14:07", "", want},
		{"5.3.24, 14.07.00", "", want},
		{"05/03/2024 14:07", "--date-order dmy", want},
		{"3/5/24, 2:07:00\u202fPM", "--date-order mdy", want},
		{"24-03-05 14:07", "--date-order ymd", want},
		{"05-Mar-24 14:07", "", want},
		{"March 5th, 2024 at 2:07 pm", "", want},
		{"Mar 5, 2024 @ 14:07:00.000", "", want},
		{"Tue, 05 Mar 2024 14:07:00 GMT", "", want},
		{"Tue Mar  5 14:07:00 UTC 2024", "", want},
		{"Tue Mar 05 2024 15:07:00 GMT+0100 (Central European Standard Time)", "", want},
		{"[05/Mar/2024:07:07:00 -0700]", "", want},
		{"20240305T140700Z", "", want},
		{"20240305140700", "", want},
		{"1709647620", "", want},
		{"1709647620000", "", want},
		{"1709647620000000", "", want},
		{"1.70964762E+12", "", want},
		{"45356.588194", "--time-unit excel", want},
		{"1709647620000000001", "", "2024-03-05T14:07:00.000000001Z"},
		{"1709647620.25", "", "2024-03-05T14:07:00.25Z"},
		{"2024-03-05 14:07:00,125", "", "2024-03-05T14:07:00.125Z"},
		{"2024-03-05 14:07:00.9799600", "", "2024-03-05T14:07:00.97996Z"},
		{"3/15/2024 12:00 AM", "", "2024-03-15T00:00:00Z"},
		{"3/15/2024 12 PM", "", "2024-03-15T12:00:00Z"},
		{"20240305", "", "2024-03-05T00:00:00Z"},
	} {
		t.Run(c.text, func(t *testing.T) {
			later := "2024-04-01 00:00"
			if s, ok := parseStamp(c.text); !ok || s.hasOffset {
				later += "Z"
			}
			wantStart(t, mustRead(t, "time\ta\n"+c.text+"\t1\n"+later+"\t2\n", c.flags), c.want)
		})
	}
}

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		text, flags string
		want        float64
	}{
		{"1,234", "--decimal-mark point", 1234},
		{"1,234", "--decimal-mark comma", 1.234},
		{"0,234", "", 0.234},
		{"1.234.567", "", 1234567},
		{"1,234.5", "", 1234.5},
		{"12,34,567", "", 1234567},
		{"1\u00a0234,5", "", 1234.5},
		{"1'234", "", 1234},
		{"−2", "", -2},
		{"1.5E+03", "", 1500},
		{"45%", "", 45},
		{"12.5 req/s", "", 12.5},
		{"1.5K req/s", "", 1500},
		{"2 Mil", "", 2e6},
		{"1.5 KiB", "", 1536},
		{"2 MB/s", "", 2e6},
		{"250 ms", "", 0.25},
		{"2 mins", "", 120},
		{"250m", "", 0.25},
		{"1Mi", "", 1 << 20},
	} {
		t.Run(c.text, func(t *testing.T) {
			if got := mustRead(t, "t;a\n0;"+c.text+"\n60;\n", c.flags).Series[0].Samples[0].Value; got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
	got := mustRead(t, "seconds,memory\n0,512 B\n60,2 KiB\n", "")
	wantTrace(t, got, "memory: 0=512 60=2048; end 120")
	wantNote(t, got, `"512 B" was read as 512`)
}
