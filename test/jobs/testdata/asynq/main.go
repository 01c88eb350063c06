// Command asynq is a producer and a worker. See package app.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

func main() {
	client := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), ReadTimeout: time.Minute})
	if os.Args[1] == "work" {
		log.Fatal(work(client))
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if err := produce(client, strings.Fields(lines.Text())); err != nil {
			log.Fatal(err)
		}
		fmt.Println("ok")
	}
}

func work(client *redis.Client) error {
	server := asynq.NewServerFromRedisClient(client, asynq.Config{
		Concurrency:    8,
		Queues:         map[string]int{"mail": 1, "reports": 1, "other": 1},
		RetryDelayFunc: func(int, error, *asynq.Task) time.Duration { return 45 * time.Second },
		LogLevel:       asynq.ErrorLevel,
	})
	return server.Run(asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
		if task.Type() == "fail" {
			return errors.New("planned failure")
		}
		for client.Exists(ctx, "release").Val() == 0 {
			time.Sleep(200 * time.Millisecond)
		}
		return nil
	}))
}

func produce(client *redis.Client, words []string) error {
	queue := words[1]
	switch words[0] {
	case "pause":
		return asynq.NewInspectorFromRedisClient(client).PauseQueue(queue)
	case "resume":
		return asynq.NewInspectorFromRedisClient(client).UnpauseQueue(queue)
	}
	delay, err := time.ParseDuration(words[3] + "s")
	if err != nil {
		return err
	}
	options := []asynq.Option{asynq.Queue(queue)}
	if delay > 0 {
		options = append(options, asynq.ProcessIn(delay))
	}
	_, err = asynq.NewClientFromRedisClient(client).Enqueue(asynq.NewTask(words[2], nil), options...)
	return err
}
