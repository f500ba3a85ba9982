// SPDX-License-Identifier: Apache-2.0

// kafka-go in the client matrix. ClientProcess describes the protocol.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/segmentio/kafka-go"
)

func main() {
	brokers, topic := strings.Split(os.Args[1], ","), os.Args[2]
	logger := log.New(os.Stderr, "", log.Lmicroseconds)
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: topic, ErrorLogger: logger}
	if topic == "kafka-go-acks-all" {
		writer.RequiredAcks = kafka.RequireAll
	}
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: topic, GroupID: topic, ErrorLogger: logger})
	go func() {
		for {
			if record, err := reader.ReadMessage(context.Background()); err != nil {
				fmt.Println("error", err)
			} else {
				fmt.Println("read", string(record.Value))
			}
		}
	}()
	queue := make(chan kafka.Message, 100000)
	go func() {
		for first := range queue {
			batch := []kafka.Message{first}
			for len(queue) > 0 {
				batch = append(batch, <-queue)
			}
			err := writer.WriteMessages(context.Background(), batch...)
			each, isPartial := err.(kafka.WriteErrors)
			for i, record := range batch {
				if isPartial {
					err = each[i]
				}
				if err != nil {
					fmt.Println("failed", string(record.Value), err)
				} else {
					fmt.Println("acked", string(record.Value))
				}
			}
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		queue <- kafka.Message{Key: []byte(lines.Text()), Value: []byte(lines.Text())}
	}
}
